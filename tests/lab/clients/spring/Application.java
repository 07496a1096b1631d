// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.data.redis.connection.stream.Consumer;
import org.springframework.data.redis.connection.stream.MapRecord;
import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.stream.StreamMessageListenerContainer;
import org.springframework.data.redis.stream.StreamMessageListenerContainer.StreamReadRequest;
import org.springframework.data.redis.stream.Subscription;

/** A Spring Boot application with the template that Boot configures. LAB_SETTINGS has its further properties. */
@EnableAutoConfiguration
public class Application {
  static class Service implements Client {
    static final String GROUP = "group";
    final StringRedisTemplate template;
    final boolean keepsListening;
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    final StreamMessageListenerContainer<String, MapRecord<String, String, String>> container;
    Subscription subscription;
    volatile Throwable lastError;

    Service(ApplicationContext context) {
      template = context.getBean(StringRedisTemplate.class);
      keepsListening = context.getEnvironment().containsProperty("keep-listening");
      container = StreamMessageListenerContainer.create(template.getConnectionFactory());
      container.start();
    }

    /** The read goes to a replica if read-from says so. */
    public void single(String key, String element) {
      template.opsForList().size(key);
      template.opsForList().rightPush(key, element);
    }

    public void append(String key, String element) {
      template.opsForStream().add(key + "-stream", Map.of("element", element));
    }

    public String listen(String key) throws Exception {
      if (subscription == null) subscribe(key + "-stream");
      var element = received.poll(2, TimeUnit.SECONDS);
      if (element == null && lastError != null && !subscription.isActive()) {
        subscription = null;
        throw new Stopped(NestedExceptionUtils.getMostSpecificCause(lastError).toString());
      }
      return element;
    }

    /** What receiveAutoAck registers, with an error handler that keeps the error instead of logging it. */
    void subscribe(String stream) {
      var streams = template.opsForStream();
      if (!template.hasKey(stream) || streams.groups(stream).isEmpty()) {
        streams.createGroup(stream, ReadOffset.from("0"), GROUP);
      }
      var request = StreamReadRequest.builder(StreamOffset.create(stream, ReadOffset.lastConsumed()))
          .consumer(Consumer.from(GROUP, "consumer"))
          .autoAcknowledge(true)
          .errorHandler(error -> lastError = error);
      if (keepsListening) request.cancelOnError(e -> false);
      lastError = null;
      subscription = container.register(request.build(), message -> received.add(message.getValue().get("element")));
    }
  }

  public static void main(String[] words) {
    var context = SpringApplication.run(
        Application.class,
        "--spring.data.redis.sentinel.nodes=" + words[1],
        "--spring.data.redis.sentinel.master=" + words[2],
        "--spring.application.json=" + System.getenv("LAB_SETTINGS"),
        "--logging.level.root=error");
    Lanes.start(words, () -> new Service(context));
  }
}

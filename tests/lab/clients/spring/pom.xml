<!--
SPDX-FileCopyrightText: The redis_ha.sentinel authors
SPDX-License-Identifier: GPL-3.0-or-later
-->
<project>
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.5.7</version>
    <relativePath/>
  </parent>
  <groupId>lab</groupId>
  <artifactId>spring</artifactId>
  <version>0</version>
  <description>A Spring Boot application whose behaviour during a move is measured</description>
  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-data-redis</artifactId>
    </dependency>
  </dependencies>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- An application that OutsideApplicationIT runs without and with the starter. The test sets the version of the parent. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId><version>BOOT</version><relativePath/></parent>
  <groupId>com.example</groupId><artifactId>ordinary</artifactId><version>1</version>

  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-security</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-data-jpa</artifactId></dependency>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-actuator</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>starter</id>
      <dependencies>
        <dependency><groupId>org.raftactors</groupId><artifactId>raft-cluster-spring-boot-starter</artifactId><version>${raft.version}</version></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>reactive</id>
      <dependencies>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-webflux</artifactId></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

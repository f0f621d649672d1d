<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.raftactors</groupId>
    <artifactId>raft-actors-parent</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>raft-cluster-testkit</artifactId>
  <name>Raft Actors test cluster</name>
  <description>Real Raft Actors nodes in the JVM of a test.</description>

  <properties>
    <module.name>raft.cluster.testkit</module.name>
    <!-- Later modules wait for these tests. -->
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-bridge</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-state</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-actors</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>

    <!-- The dependencies above bring these. The root pom says why they are optional. -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-typed_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-remote_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><optional>true</optional></dependency>

    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>

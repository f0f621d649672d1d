<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.raftactors</groupId>
    <artifactId>raft-actors-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>raft-cluster-persistence</artifactId>
  <name>Raft Actors for Pekko Persistence</name>
  <description>A replicated journal, snapshot store, durable state store and lease for Apache Pekko.</description>

  <properties>
    <module.name>raft.cluster.persistence</module.name>
    <!-- Most of these tests wait rather than work. -->
    <forkCount>3</forkCount>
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
    <!-- Only the program JournalAdmin needs these two. -->
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-admin</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-actors</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>

    <!-- The dependencies above bring these. The root pom says why they are optional. -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-typed_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster-tools_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster-typed_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-coordination_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-query_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-serialization-jackson_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><optional>true</optional></dependency>

    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-bridge</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-tck_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.scalatest</groupId>
      <artifactId>scalatest_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-sharding-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The other side of imports, exports and projections. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-jdbc_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-projection-eventsourced_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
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

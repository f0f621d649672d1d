<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.raftactors</groupId>
    <artifactId>raft-actors-parent</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>

  <artifactId>raft-cluster-bridge</artifactId>
  <name>Raft Actors node</name>
  <description>A node of a Raft Actors cluster: bootstrap, replicas, client and backup on a Pekko cluster.</description>

  <properties>
    <module.name>raft.cluster.bridge</module.name>
    <forkCount>2</forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-actors</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-persistence-rocksdb</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-state</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-typed_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-discovery_${scala.binary.version}</artifactId>
      <optional>true</optional>
    </dependency>

    <!-- Only RaftTracing uses these. -->
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-context</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- The dependencies above bring these. The root pom says why they are optional. -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-typed_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-remote_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream_${scala.binary.version}</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><optional>true</optional></dependency>

    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-actors</artifactId>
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
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Long tests first: those of whole nodes, in the top package. -->
          <runOrder>alphabetical</runOrder>
          <classpathDependencyExcludes>org.apache.pekko:pekko-discovery_${scala.binary.version}</classpathDependencyExcludes>
          <additionalClasspathElements>${project.build.directory}/pekko-discovery</additionalClasspathElements>
        </configuration>
      </plugin>
      <!-- Pekko refuses jars whose manifests name different versions, so the tests get this module without its manifest.
           Remove this step and the two lines above when pekko-discovery.version equals pekko.version. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>discovery-for-tests</id>
            <phase>generate-test-resources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <artifact>org.apache.pekko:pekko-discovery_${scala.binary.version}:${pekko-discovery.version}</artifact>
              <excludes>META-INF/**</excludes>
              <outputDirectory>${project.build.directory}/pekko-discovery</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Helpers for the tests of the modules simulation and persistence. The jar has its own folder, so that no script or image takes it. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>helpers-of-the-tests</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Maven resolves the jar even with -Dmaven.test.skip, so it must exist then, too. -->
              <skip>false</skip>
              <outputDirectory>${project.build.directory}/test-helpers</outputDirectory>
              <includes>
                <include>org/raftactors/**</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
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

  <profiles>
    <profile>
      <id>release</id>
      <properties>
        <!-- Most of these tests wait rather than work. -->
        <forkCount>5</forkCount>
      </properties>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- The starter project. It has no parent, so that you can copy this folder anywhere. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>wallet</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <raft.version>0.9.0-SNAPSHOT</raft.version>
  </properties>

  <dependencies>
    <!-- Nodes and their clients. -->
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-bridge</artifactId>
      <version>${raft.version}</version>
    </dependency>
    <!-- State machines with rows on disk. -->
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-state</artifactId>
      <version>${raft.version}</version>
    </dependency>
    <!-- The server and the command line for operators. -->
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-admin</artifactId>
      <version>${raft.version}</version>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-metrics</artifactId>
      <version>${raft.version}</version>
    </dependency>
    <!-- The HTTP server for callers. -->
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-http</artifactId>
      <version>${raft.version}</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>1.6.10</version>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>1.0.1</version>
    </dependency>

    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-testkit</artifactId>
      <version>${raft.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>6.1.3</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>4.4.1</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>wallet</finalName>
    <plugins>
      <!-- These two put the service and its libraries into target/lib. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
          <!-- The jar lists its libraries, because a class archive needs them in a fixed order. -->
          <archive>
            <manifest>
              <addClasspath>true</addClasspath>
              <useUniqueVersions>false</useUniqueVersions>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Makes the class archive target/wallet.jsa, with which nodes start sooner. -Dexec.skip leaves it out. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.6.4</version>
        <executions>
          <execution>
            <id>class-archive</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <commandlineArgs>
                -XX:ArchiveClassesAtExit=target/wallet.jsa -XX:TieredStopAtLevel=1 -XX:+UseParallelGC -Xmx1g
                --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
                -cp target/lib/wallet.jar org.raftactors.examples.wallet.Training
              </commandlineArgs>
              <outputFile>${project.build.directory}/training.log</outputFile>
              <!-- Nodes do not need the archive, so a failed training run does not fail the build. -->
              <successCodes>0,1,75,78</successCodes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.raftactors</groupId>
    <artifactId>raft-actors-parent</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>raft-actors-bom</artifactId>
  <packaging>pom</packaging>
  <name>Raft Actors BOM</name>
  <description>Gives all artifacts of Raft Actors one version, and fixes the version of RocksDB.</description>

  <!-- The application chooses the versions of Pekko and Jackson, so they are not listed here. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-actors</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-persistence-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-bridge</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-state</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-admin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-metrics</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-persistence</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-s3</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.raftactors</groupId>
        <artifactId>raft-cluster-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- RocksDB decides which stores can be read, and other libraries bring older versions. -->
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <!-- Also for "mvn install": with its parent, the BOM would pass on every version of this build. -->
          <updatePomFile>true</updatePomFile>
          <pomElements>
            <dependencyManagement>extended_interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

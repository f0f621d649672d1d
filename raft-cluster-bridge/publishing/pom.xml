<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.raftactors</groupId>
    <artifactId>raft-actors-parent</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>raft-actors-publishing</artifactId>
  <name>Raft Actors publishing</name>
  <description>Lays out the built artifacts for Maven Central, and tests them with outside applications.</description>

  <properties>
    <!-- Only the long tier builds this module, so its tests run whatever their tags are. -->
    <surefire.excluded.tag/>
  </properties>

  <!-- Maven builds these first. The list must equal that of the BOM. -->
  <dependencies>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-actors-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
    </dependency>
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
      <artifactId>raft-cluster-bridge</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-state</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-testkit</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-admin</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-metrics</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-persistence</artifactId>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-cluster-s3</artifactId>
    </dependency>

    <!-- The optional dependencies that nothing brings, for DeclaredDependenciesIT. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-discovery_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.raftactors</groupId>
      <artifactId>raft-actors</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- A test that -Dit.test names may belong to another module. -->
          <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
          <systemPropertyVariables>
            <maven.home>${maven.home}</maven.home>
            <local.repository>${settings.localRepository}</local.repository>
            <raft.version>${project.version}</raft.version>
            <pekko.version>${pekko.version}</pekko.version>
            <pekko.lowest.version>${pekko.lowest.version}</pekko.lowest.version>
            <pekko.lowest-for-journal.version>${pekko.lowest-for-journal.version}</pekko.lowest-for-journal.version>
            <jackson.highest.version>${jackson.highest.version}</jackson.highest.version>
            <scala.version>${scala.version}</scala.version>
            <logback.version>${logback.version}</logback.version>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>publish</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>${exec-maven-plugin.version}</version>
            <executions>
              <execution>
                <id>repository-and-bundle</id>
                <phase>verify</phase>
                <goals>
                  <goal>java</goal>
                </goals>
                <configuration>
                  <mainClass>org.raftactors.publishing.Publish</mainClass>
                  <arguments>
                    <argument>project=${project.parent.basedir}</argument>
                    <argument>output=${project.build.directory}</argument>
                    <argument>private=${publish.private}</argument>
                    <argument>url=${publish.url}</argument>
                    <argument>scm=${publish.scm}</argument>
                    <argument>developer=${publish.developer}</argument>
                    <argument>email=${publish.email}</argument>
                    <argument>key=${publish.key}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

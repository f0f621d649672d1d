# The key-value service. From the root of the project:
#   mvn -B -Dmaven.test.skip clean package
#   docker build -f examples/kubernetes/Dockerfile -t raft-actors-kv .
# Outside this image, kv-node uses the class archive of "mvn package -Plong -DskipTests", as long as
# the Java installation and the project's path stay the same.
FROM eclipse-temurin:25-jre
COPY examples/target/lib /opt/kv/examples/target/lib
COPY examples/target/raft-actors-examples-*.jar /opt/kv/examples/target/
COPY examples/bin examples/kubernetes/kv-pod /opt/kv/examples/bin/
COPY examples/deploy/jvm.options examples/deploy/jvm.env /opt/kv/examples/deploy/
# A class archive shortens each start. It fits only this JVM, and these jars in this order, so it is made here.
# Two nodes with temporary data run on loopback for that. If they fail, the image works without an archive.
RUN cd /opt/kv/examples && ls "$PWD"/target/lib/*.jar | paste -s -d : > target/libraries \
  && java -cp 'target/*:target/lib/*' org.raftactors.examples.process.ClassArchive bin/kv-node \
  && rm -f /tmp/librocksdbjni*
RUN install -d -o 10001 -g 10001 /var/lib/kv
ENV PATH=/opt/kv/examples/bin:$PATH
USER 10001:10001
EXPOSE 2551 2552 8081
ENTRYPOINT ["kv-node"]
CMD ["--help"]

# The image of the wallet. Build it with:
#   mvn clean package
#   docker build -t registry.example/wallet:1.0 .
FROM eclipse-temurin:25-jre
# The node cannot write here, so it never keeps its data in the container. Its settings must name a volume.
WORKDIR /app
COPY jvm.options /app/
# To use these options, add @/app/small-machine.options to JDK_JAVA_OPTIONS.
COPY small-machine.options /app/
COPY target/lib /app/lib
# A class archive shortens each start. It fits only this JVM and these jars, so it is made here.
# Two nodes with temporary data run on loopback for that. If they fail, the image works without an archive.
RUN java -XX:ArchiveClassesAtExit=/app/wallet.jsa -XX:TieredStopAtLevel=1 -XX:+UseParallelGC -Xmx1g \
  --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
  -cp /app/lib/wallet.jar org.raftactors.examples.wallet.Training || rm -f /app/wallet.jsa
# A new Docker volume at this path takes over its owner.
RUN install -d -o 10001 -g 10001 /var/lib/raft
# This repeats jvm.env.
ENV MALLOC_ARENA_MAX=2
# The heap is half of the container's memory. The rest is left to RocksDB, buffers and the JVM.
ENV JDK_JAVA_OPTIONS=-XX:MaxRAMPercentage=50
USER 10001:10001
EXPOSE 2551 2552 8080 8558
ENTRYPOINT ["java", "@/app/jvm.options", "-XX:SharedArchiveFile=/app/wallet.jsa", \
  "-cp", "/app/lib/wallet.jar", "org.raftactors.examples.wallet.WalletService"]

package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.raftactors.ChangeMembers;
import org.raftactors.Connect;
import org.raftactors.Describe;
import org.raftactors.MembersResult;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.SnapshotResult;
import org.raftactors.TakeSnapshot;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.message.HeartbeatAck;

/**
 * Bytes that released versions have written to journals, and send during rolling upgrades, are read
 * as they were meant. Each line of a file is a serializer's number, a manifest, and the bytes, in
 * the order of {@link #samples()}: new samples go to the end of their list. The journal records of
 * all earlier releases are among these lines.
 */
class ReleasedMessagesTest {

  private static final String LAST = "0.8.0";

  /** The samples have a result of an application, under the name that its class had then. */
  private static final Config NAMES =
      ConfigFactory.parseString(
          "raft-actors.cbor-names { \"org.raftactors.codec.Samples$UserResult\" = \"%s\" }"
              .formatted(Samples.UserResult.class.getName()));

  private static final ActorTestKit KIT =
      ActorTestKit.create("released", NAMES.withFallback(ConfigFactory.load("application-test")));

  private static final Serialization SERIALIZATION =
      SerializationExtension.get(Adapter.toClassic(KIT.system()));

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static <T> ActorRef<T> ref() {
    return ActorRefResolver.get(KIT.system()).resolveActorRef("pekko://released/user/asker#7");
  }

  private static List<List<Object>> samples() {
    return List.of(
        Samples.journal(),
        Samples.peerMessages(ref()),
        Samples.snapshotMessages(ref()),
        Samples.requests(ref()),
        Samples.refusals(),
        Samples.results(),
        rare(),
        Samples.hosted(ref()),
        Samples.fenced(ref()),
        RecordingSamples.all(ref()));
  }

  private static List<Object> rare() {
    SnapshotResult.Stored stored = new SnapshotResult.Stored("s", 7, 3, 4096, "ab");
    PartitionStatus status =
        new PartitionStatus(
            new PartitionId(4),
            Samples.ONE,
            PartitionStatus.State.RUNNING,
            "",
            Role.LEADER,
            7,
            Optional.of(Samples.ONE),
            true,
            5,
            6,
            7,
            8,
            new PartitionStatus.Snapshots(1, 2, true, 3, 4),
            List.of(Samples.ONE, Samples.TWO),
            List.of(),
            true,
            List.of(new PartitionStatus.Peer(Samples.TWO, "REPLICATE", 5, 99)),
            0,
            Optional.empty(),
            false,
            0,
            false);
    List<Object> all =
        new ArrayList<>(
            List.of(
                status,
                new Connect(Samples.TWO, ref()),
                new Describe(ref()),
                new TransferLeadership(Optional.of(Samples.TWO), ref()),
                new TransferLeadership(Optional.empty(), ref()),
                TakeSnapshot.upToDate(ref()),
                new SnapshotResult.Taken(stored),
                new SnapshotResult.NothingNew(stored),
                new SnapshotResult.NotTaken(SnapshotResult.Reason.NO_LEADER, "later")));
    all.addAll(List.of(TransferOutcome.values()));
    all.addAll(
        List.of(
            new ChangeMembers(5, List.of(Samples.ONE), List.of(Samples.TWO), ref()),
            new MembersResult.Done(5),
            new MembersResult.InProgress(),
            new MembersResult.NotLeader(Optional.of(Samples.TWO)),
            new MembersResult.NotLeader(Optional.empty()),
            new MembersResult.Stale(6),
            new MembersResult.NotCaughtUp(Samples.TWO, 1L << 40),
            new MembersResult.Refused("not so"),
            new PeerMessage(
                7, Samples.ONE, Samples.TWO, null, null, new HeartbeatAck(9, 7, 1L << 40), 1)));
    return all;
  }

  @Test
  void releasedMessages_areReadAsBefore() throws Exception {
    List<List<Object>> samples = samples();
    int group = 0;
    int number = 0;
    for (String line : lines()) {
      if (line.isBlank()) {
        group++;
        number = 0;
        continue;
      }
      Object expected = samples.get(group).get(number++);
      assertThat(read(line))
          .as("%s, which release %s wrote as %s", expected, LAST, line)
          .usingRecursiveComparison()
          .withEqualsForType(ReleasedMessagesTest::samePayload, Payload.class)
          .withEqualsForType(Object::equals, ActorRef.class)
          .isEqualTo(expected);
    }
    assertThat(group + 1).isEqualTo(10);
  }

  /**
   * Nodes of the last release read what this one writes. Of what goes as CBOR only the name is
   * compared: its records may grow.
   */
  @Test
  void releasedMessages_areWrittenAsBefore() throws Exception {
    assertThat(whatReadersNeed(write())).containsAll(whatReadersNeed(lines()));
  }

  /** A comparison of messages overlooks their traces, which stand beside the commands. */
  @Test
  void releasedRequests_keepTheirTraces_whenTheyAreRead() throws Exception {
    List<String> requests = lines().stream().filter(line -> line.matches("\\d+ [bh] .*")).toList();

    assertThat(requests).isNotEmpty().map(line -> line(read(line))).isEqualTo(requests);
  }

  private static List<String> whatReadersNeed(List<String> lines) {
    return lines.stream()
        .map(line -> line.contains(" org.raftactors.") ? line.replaceFirst(" \\w+$", "") : line)
        .toList();
  }

  /** Writes the file of the next release: {@code -Dreleased.write=VERSION}. */
  @Test
  @EnabledIfSystemProperty(named = "released.write", matches = "[\\w.-]+")
  void nextRelease_isRecorded() throws Exception {
    String version = System.getProperty("released.write");
    Files.write(Path.of("src/test/resources/released/messages-" + version + ".txt"), write());
  }

  private static List<String> write() {
    List<String> lines = new ArrayList<>();
    for (List<Object> group : samples()) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      group.forEach(sample -> lines.add(line(sample)));
    }
    return lines;
  }

  private static String line(Object sample) {
    Serializer serializer = SERIALIZATION.findSerializerFor(sample);
    return serializer.identifier()
        + " "
        + Serializers.manifestFor(serializer, sample)
        + " "
        + HexFormat.of().formatHex(SERIALIZATION.serialize(sample).get());
  }

  private static Object read(String line) {
    String[] parts = line.split(" ", -1);
    return SERIALIZATION
        .deserialize(HexFormat.of().parseHex(parts[2]), Integer.parseInt(parts[0]), parts[1])
        .get();
  }

  private static List<String> lines() throws Exception {
    String file = "/released/messages-" + LAST + ".txt";
    try (InputStream stream =
        Objects.requireNonNull(ReleasedMessagesTest.class.getResourceAsStream(file), file)) {
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private static boolean samePayload(Payload a, Payload b) {
    return a.crc32c() == b.crc32c()
        && ByteBuffer.wrap(a.bytes(), a.offset(), a.length())
            .equals(ByteBuffer.wrap(b.bytes(), b.offset(), b.length()));
  }
}

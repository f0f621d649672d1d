package org.raftactors.journal.internal.admin;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.FileInputStream;
import java.io.IOException;
import java.util.Optional;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.util.ByteString;
import org.raftactors.internal.support.monitoring.ShellWord;
import org.raftactors.journal.internal.connection.Bodies;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Change;
import org.raftactors.journal.internal.machine.Command.OfEntity;
import org.raftactors.journal.internal.machine.Command.PutState;
import org.raftactors.journal.internal.machine.Command.ReplaceEvent;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Replaces one stored value. Every check comes before the write. */
@Command(
    name = "repair",
    description =
        "Replaces one event, the newest snapshot or the durable state of an entity.%n%nID is the"
            + " persistence id. The command refuses a file that the application does not read"
            + " exactly as it is written. It first prints the old bytes as a line of JSON, which"
            + " you should keep, and then the new value.")
final class RepairCommand extends EntityCommand {

  /** The command line names exactly one of these values. */
  static final class Target {
    @Option(names = "--event", paramLabel = "NUMBER", description = "Replaces this event.")
    long event = -1;

    @Option(names = "--snapshot", paramLabel = "NUMBER", description = "Replaces this snapshot.")
    long snapshot = -1;

    @Option(names = "--revision", paramLabel = "NUMBER", description = "Replaces this state.")
    long revision = -1;
  }

  @ArgGroup(multiplicity = "1")
  Target target = new Target();

  @Option(
      names = "--with",
      paramLabel = "FILE",
      required = true,
      description = "Names the file with the new value, as its serializer writes it.")
  String file = "";

  @Option(names = "--serializer", paramLabel = "NUMBER", description = "Changes the serializer id.")
  Optional<Integer> serializer = Optional.empty();

  @Option(names = "--manifest", paramLabel = "TEXT", description = "Changes the value's manifest.")
  Optional<String> manifest = Optional.empty();

  RepairCommand(JournalTool tool) {
    super(tool);
  }

  @Override
  boolean run(Connection journal) throws IOException {
    if (target.event >= 0) {
      return replaceEvent(target.event, journal);
    } else if (target.snapshot >= 0) {
      return replaceSnapshot(target.snapshot, journal);
    }
    return replaceState(target.revision, journal);
  }

  private boolean replaceEvent(long event, Connection journal) throws IOException {
    var query = new Query.Replay(id, event, event, 1);
    var found = ((Answer.Events) await(journal.requests().read(query))).events();
    if (found.isEmpty()) {
      return failAsUnknown("event " + event);
    }
    Stored old = found.get(0);
    ByteString body = replacement(old.change().body(), journal);
    return write(new ReplaceEvent(old, body), journal) && printNew("event", body, journal);
  }

  private boolean replaceSnapshot(long snapshot, Connection journal) throws IOException {
    SnapshotCalls calls = new SnapshotCalls(journal);
    var old = await(calls.loadBytes(id)).orElse(null);
    if (old == null || old.snapshot().sequenceNr() != snapshot) {
      return failAsUnknown("newest snapshot with the number " + snapshot);
    }
    var metadata = new SnapshotMetadata(id, snapshot, old.snapshot().timestamp());
    ByteString body = replacement(old.bytes(), journal);
    await(calls.saveBytes(metadata, body, journal.setup().newId()));
    return printNew("snapshot", body, journal);
  }

  // The next revision fences a running instance, and reaches the projections.
  private boolean replaceState(long revision, Connection journal) throws IOException {
    Answer found = await(journal.requests().read(new Query.GetState(id)));
    Stored old = found instanceof Answer.State state ? state.stored() : null;
    if (old == null || old.deleted() || old.number() != revision) {
      return failAsUnknown("durable state with the revision " + revision);
    }
    ByteString body = replacement(old.change().body(), journal);
    var next = new Change(Change.LOG_TIME, old.change().tags(), body);
    var put = new PutState(id, journal.setup().newId(), revision, revision + 1, false, next);
    return write(put, journal) && printNew("state", body, journal);
  }

  /** Makes and checks the new body, and prints the old value. */
  private ByteString replacement(ByteString stored, Connection journal) throws IOException {
    Bodies.Serialized old = Bodies.serialized(stored);
    Bodies.Serialized value;
    Bodies.Serialized rewritten;
    try (var in = new FileInputStream(file)) {
      ByteString bytes = ByteString.fromArrayUnsafe(in.readAllBytes());
      int reader = serializer.orElse(old.serializer());
      value = new Bodies.Serialized(reader, manifest.orElse(old.manifest()), bytes);
      rewritten = journal.bodies().rewritten(value);
    } catch (Exception e) { // Serializers written in Scala throw checked exceptions, too.
      throw new IOException("nothing was changed, because " + file + " cannot be read: " + e, e);
    }
    var difference = RoundTrip.difference(value.bytes().toArray(), rewritten.bytes().toArray());
    if (difference.isPresent()) {
      String text =
          "nothing was changed, because %s is not read as it is written: %s. Write only the value,"
              + " with all its fields, as its serializer does. Its present form has --manifest %s";
      throw new IOException(
          text.formatted(file, difference.get(), ShellWord.of(rewritten.manifest())));
    }
    print(EventLines.withBytes(JsonNodeFactory.instance.objectNode(), old));
    if (tool.out().checkError()) {
      throw new IOException("nothing was changed, because the old value cannot be printed");
    }
    return Bodies.withValue(stored, value);
  }

  private boolean printNew(String field, ByteString body, Connection journal) {
    print(new EventLines(journal).withValue(JsonNodeFactory.instance.objectNode(), field, body));
    return true;
  }

  private boolean write(OfEntity command, Connection journal) {
    return await(journal.requests().write(command)) == Answer.Plain.DONE
        || fail("the value has been changed or deleted meanwhile, so look at it again");
  }
}

package org.raftactors.journal.internal.admin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.apache.pekko.util.ByteString;
import org.raftactors.journal.RaftPersistence;
import org.raftactors.journal.internal.connection.Bodies;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.machine.Snapshot;
import org.raftactors.journal.internal.machine.Stored;
import org.raftactors.journal.internal.writing.SnapshotCalls;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Turns stored events, snapshots and states into JSON. The value's own serializer makes an object
 * of the bytes, and the application's settings for Jackson then decide how that object is written.
 */
final class EventLines {

  private final Bodies bodies;
  private final EventAdapters adapters;
  private final ObjectWriter writer;
  private long failures;

  EventLines(Connection journal) {
    var system = journal.system().classicSystem();
    String plugin =
        system.settings().config().getString(RaftPersistence.READ_JOURNAL + ".write-plugin");
    this.bodies = journal.bodies();
    this.adapters = Persistence.get(system).adaptersFor(plugin);
    this.writer =
        JacksonObjectMapperProvider.get(system)
            .getOrCreate("jackson-json", Optional.empty())
            .writer()
            .without(SerializationFeature.INDENT_OUTPUT);
  }

  /** Gives the number of values that could not be deserialized or adapted. */
  long failures() {
    return failures;
  }

  ObjectNode of(Stored event) {
    ObjectNode line = begin("sequenceNr", event.number(), event.change().millis());
    event.change().tags().forEach(line.putArray("tags")::add);
    return decode(line, event.change().body(), () -> add(bodies.event(event), line));
  }

  ObjectNode ofSnapshot(SnapshotCalls.Loaded loaded) {
    Snapshot snapshot = loaded.snapshot();
    ObjectNode line = begin("sequenceNr", snapshot.sequenceNr(), snapshot.timestamp());
    return withValue(line, "snapshot", loaded.bytes());
  }

  ObjectNode ofState(Stored state) {
    ObjectNode line = begin("revision", state.number(), state.change().millis());
    state.change().tags().forEach(line.putArray("tags")::add);
    ByteString body = state.change().body();
    return state.deleted() ? line.put("deleted", true) : withValue(line, "state", body);
  }

  private static ObjectNode begin(String field, long number, long millis) {
    ObjectNode line = JsonNodeFactory.instance.objectNode().put(field, number);
    return line.put("timestamp", Instant.ofEpochMilli(millis).toString());
  }

  ObjectNode withValue(ObjectNode line, String field, ByteString body) {
    return decode(line, body, () -> add(field, bodies.value(body).value(), line));
  }

  private ObjectNode decode(ObjectNode line, ByteString body, Runnable addValue) {
    try {
      addValue.run();
      return line;
    } catch (Exception | LinkageError | StackOverflowError e) {
      // Code written in Scala throws checked exceptions, too, and a deep value overflows the stack.
      failures++;
      return withBytes(line.put("error", e.toString()), Bodies.serialized(body));
    }
  }

  static ObjectNode withBytes(ObjectNode line, Bodies.Serialized raw) {
    line.put("serializerId", raw.serializer()).put("serializerManifest", raw.manifest());
    return line.put("base64", raw.bytes().toArray());
  }

  // An adapter may drop or change an event, so the line always shows what is stored, too.
  private void add(PersistentRepr event, ObjectNode line) {
    Object payload = event.payload();
    add("event", payload, line);
    if (event.metadata().isDefined()) {
      put(line, "metadata", event.metadata().get());
    }
    var events = adapters.get(payload.getClass()).fromJournal(payload, event.manifest()).events();
    List<Object> adapted = CollectionConverters.asJava(events);
    if (!adapted.equals(List.of(payload))) {
      ArrayNode all = line.putArray("adapted");
      adapted.forEach(each -> add("event", each, all.addObject()));
    }
  }

  private void add(String field, Object value, ObjectNode into) {
    put(into.put("type", value.getClass().getName()), field, value);
  }

  // A tree of JSON nodes would change the scale of decimal numbers, such as amounts of money.
  private void put(ObjectNode into, String field, Object value) {
    try {
      Object plain = hasMethod(value, "getAllFields") ? ofProtobuf(value) : value;
      into.putRawValue(field, new RawValue(writer.writeValueAsString(plain)));
    } catch (JsonProcessingException e) {
      into.put(field, value.toString());
    }
  }

  /** Uses reflection, because the application brings its own copy of protobuf, if any. */
  private static Object ofProtobuf(Object value) {
    if (hasMethod(value, "getAllFields") && call(value, "getAllFields") instanceof Map<?, ?> all) {
      Map<Object, Object> fields = new LinkedHashMap<>();
      all.forEach((field, each) -> fields.put(call(field, "getName"), ofProtobuf(each)));
      return fields;
    } else if (value instanceof List<?> repeated) {
      return repeated.stream().map(EventLines::ofProtobuf).toList();
    } else if (hasMethod(value, "toByteArray")) {
      return call(value, "toByteArray");
    }
    return value instanceof Number || value instanceof Boolean ? value : value.toString();
  }

  private static boolean hasMethod(Object value, String name) {
    return List.of(value.getClass().getMethods()).stream().anyMatch(m -> m.getName().equals(name));
  }

  private static Object call(Object value, String name) {
    try {
      return value.getClass().getMethod(name).invoke(value);
    } catch (ReflectiveOperationException e) {
      return value.toString();
    }
  }
}

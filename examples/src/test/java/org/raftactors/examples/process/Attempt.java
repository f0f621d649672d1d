package org.raftactors.examples.process;

/**
 * One write of the workload. Its key and value are used by no other write, and it is sent only
 * once: so what the store holds under the key tells how often the write was applied.
 *
 * @param key the key
 * @param value the value
 * @param outcome outcome for the client
 * @param partition id of the partition that applied it, if acknowledged
 * @param index index in the log of that partition, if acknowledged
 * @param said answer of the node, or description of the failure
 */
record Attempt(String key, String value, Outcome outcome, long partition, long index, String said) {

  enum Outcome {
    /** 200. */
    ACKNOWLEDGED,
    /** 503: never happened, never will. */
    REJECTED,
    /** 504 or 410, or the node died: the result is not known. */
    UNKNOWN,
    /** Nobody listened. */
    NOT_SENT
  }

  static Attempt of(String key, String value, Reply reply) {
    String said = reply.status() + " " + reply.body().strip();
    return switch (reply.status()) {
      case 200 ->
          new Attempt(
              key,
              value,
              Outcome.ACKNOWLEDGED,
              reply.json().get("partition").asLong(),
              reply.json().get("index").asLong(),
              said);
      case 503 -> new Attempt(key, value, Outcome.REJECTED, 0, 0, said);
      case 410, 504, Reply.NO_ANSWER -> new Attempt(key, value, Outcome.UNKNOWN, 0, 0, said);
      case Reply.NOT_SENT -> new Attempt(key, value, Outcome.NOT_SENT, 0, 0, said);
      default -> throw new IllegalStateException("an answer that no write may get: " + reply);
    };
  }
}

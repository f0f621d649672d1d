package org.raftactors.admin.internal.http;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/**
 * The parameters of a request. One that is misspelt or given twice is refused, since the request
 * would change something else than was meant.
 */
final class Parameters {

  /** A parameter breaks a rule. */
  static final class BadException extends RuntimeException {
    BadException(String message) {
      super(message);
    }
  }

  private final Map<String, List<String>> given;

  private Parameters(Map<String, List<String>> given, List<String> allowed) {
    this.given = given;
    given.forEach(
        (name, values) -> {
          if (!allowed.contains(name)) {
            throw new BadException("there is no parameter '" + name + "': there are " + allowed);
          } else if (values.size() > 1) {
            throw new BadException("parameter " + name + " is given twice");
          }
        });
  }

  /** Answers a request by its parameters, however long that takes, or with 400. */
  static Route answer(
      List<String> allowed, Function<Parameters, CompletionStage<HttpResponse>> inner) {
    return BasicRoutes.withoutServerTimeout(
        () ->
            Directives.parameterMultiMap(
                given -> {
                  try {
                    return Directives.completeWithFuture(
                        inner.apply(new Parameters(given, allowed)));
                  } catch (BadException e) {
                    return Directives.complete(
                        BasicRoutes.error(
                            StatusCodes.BAD_REQUEST,
                            "bad-request",
                            String.valueOf(e.getMessage())));
                  }
                }));
  }

  boolean has(String name) {
    return given.containsKey(name);
  }

  String text(String name) {
    List<String> values = given.get(name);
    if (values == null) {
      throw new BadException("parameter " + name + " is missing");
    }
    return values.get(0);
  }

  PartitionId partition(String name) {
    return new PartitionId(
        Long.parseLong(
            matching(name, "p?[0-9]{1,18}", "a partition, such as 3 or p3").replace("p", "")));
  }

  long number(String name) {
    return Long.parseLong(matching(name, "[0-9]{1,18}", "a number"));
  }

  int limit(int absent) {
    String pattern = "[1-9][0-9]{0,3}|10000";
    return has("limit") ? Integer.parseInt(matching("limit", pattern, "from 1 to 10000")) : absent;
  }

  int factor() {
    return Integer.parseInt(matching("factor", "[0-9]{1,9}", "a number of replicas"));
  }

  int level() {
    return Integer.parseInt(matching("level", "[0-9]{1,9}", "the number of a format level"));
  }

  long position(String name) {
    return Long.parseUnsignedLong(
        matching(name, "[0-9a-fA-F]{16}", "a position of 16 hexadecimal digits"), 16);
  }

  NodeId node(String name) {
    try {
      return new NodeId(text(name));
    } catch (IllegalArgumentException e) {
      throw new BadException("parameter " + name + ": " + e.getMessage());
    }
  }

  boolean flag(String name, boolean absent) {
    return has(name) ? matching(name, "true|false", "true or false").equals("true") : absent;
  }

  String matching(String name, String pattern, String rule) {
    String value = text(name);
    if (!value.matches(pattern)) {
      throw new BadException("parameter " + name + " is '" + value + "', but must be " + rule);
    }
    return value;
  }
}

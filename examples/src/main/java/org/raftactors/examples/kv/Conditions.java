package org.raftactors.examples.kv;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.raftactors.ProposalResult;

/**
 * The conditional headers of a request (RFC 9110, section 13). The service issues no entity tags,
 * so only the wildcard can match a key. A condition of a write is decided by the command itself,
 * when it is applied. A write whose condition no command can decide is refused. Keys have no dates,
 * so conditions on dates must be ignored.
 *
 * @param ifMatch the value of {@code If-Match}
 * @param ifNoneMatch the value of {@code If-None-Match}
 * @param isPartial true if the request has {@code Content-Range}
 */
record Conditions(Match ifMatch, Match ifNoneMatch, boolean isPartial) {

  /** The value of {@code If-Match} or {@code If-None-Match}. */
  enum Match {
    NO_HEADER,
    WILDCARD,
    TAGS;

    static Match of(List<String> values) {
      if (values.isEmpty()) {
        return NO_HEADER;
      }
      return values.stream().allMatch(value -> value.strip().equals("*")) ? WILDCARD : TAGS;
    }
  }

  static final Conditions NONE = new Conditions(Match.NO_HEADER, Match.NO_HEADER, false);

  private static final List<AsciiString> HEADERS =
      List.of(
          HttpHeaderNames.IF_MATCH, HttpHeaderNames.IF_NONE_MATCH, HttpHeaderNames.CONTENT_RANGE);

  private static final String USE_CAS = ": use POST /kv/{key}/cas";

  private static final HttpResponse NO_TAG_MATCHES =
      failed("If-Match names an entity tag, but keys have no entity tags" + USE_CAS);

  /** Reads the conditions from a function that returns all values of a header. */
  static Conditions of(Function<String, List<String>> headers) {
    return new Conditions(
        Match.of(headers.apply("If-Match")),
        Match.of(headers.apply("If-None-Match")),
        !headers.apply("Content-Range").isEmpty());
  }

  static boolean areIn(HttpHeaders headers) {
    for (AsciiString name : HEADERS) {
      if (headers.contains(name)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the answer to a write that must not be proposed. */
  Optional<HttpResponse> refusal(KvCommand write) {
    if (isPartial) {
      return unsupported("Content-Range is not supported: a write replaces the whole value");
    } else if (ifMatch == Match.TAGS) {
      return Optional.of(NO_TAG_MATCHES);
    } else if (ifMatch == Match.WILDCARD && !(write instanceof KvCommand.Delete)) {
      return unsupported("among writes, only DELETE supports If-Match: *" + USE_CAS);
    } else if (ifNoneMatch == Match.WILDCARD && command(write).equals(write)) {
      return unsupported(
          "among writes, only a PUT of UTF-8 text supports If-None-Match: *" + USE_CAS);
    }
    return Optional.empty();
  }

  /** Returns the command that performs a write only if its conditions hold. */
  KvCommand command(KvCommand write) {
    if (ifNoneMatch == Match.WILDCARD && write instanceof KvCommand.Put put) {
      String text = Utf8.decode(put.value());
      if (text != null) {
        return new KvCommand.CompareAndSet(put.key(), null, text);
      }
    }
    return write;
  }

  /** Returns the answer to a write from the outcome of its {@link #command}. */
  HttpResponse answer(ProposalResult<KvResult> outcome) {
    if (outcome instanceof ProposalResult.Committed<KvResult> committed) {
      KvResult result = committed.result();
      if (ifNoneMatch == Match.WILDCARD) {
        return result instanceof KvResult.Compared compared && compared.swapped()
            ? Answers.ofCommitted(new KvResult.Written(1), committed.token())
            : Answers.withToken(failed("the key exists already"), committed.token());
      } else if (ifMatch == Match.WILDCARD && result.equals(new KvResult.Deleted(false))) {
        return Answers.withToken(failed("there is no such key"), committed.token());
      }
    }
    return Answers.ofProposal(outcome);
  }

  /** Returns the answer to a read, given the answer that it would get without conditions. */
  HttpResponse answer(HttpResponse read) {
    if (!read.status().isSuccess()) {
      return read;
    } else if (ifMatch == Match.TAGS) {
      return NO_TAG_MATCHES;
    }
    return ifNoneMatch == Match.WILDCARD
        ? read.withEntity(HttpEntities.EMPTY).withStatus(StatusCodes.NOT_MODIFIED)
        : read;
  }

  private static Optional<HttpResponse> unsupported(String message) {
    return Optional.of(Answers.bad(message));
  }

  private static HttpResponse failed(String message) {
    return Answers.error(StatusCodes.PRECONDITION_FAILED, "precondition-failed", message);
  }
}

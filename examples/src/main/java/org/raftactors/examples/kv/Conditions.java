package org.raftactors.examples.kv;

import java.util.Optional;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.WebReply;
import org.raftactors.cluster.WebRequest;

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

    static Match of(Optional<String> header) {
      return header.map(value -> value.strip().equals("*") ? WILDCARD : TAGS).orElse(NO_HEADER);
    }
  }

  private static final String USE_CAS = ": use POST /kv/{key}/cas";

  private static final WebReply NO_TAG_MATCHES =
      failed("If-Match names an entity tag, but keys have no entity tags" + USE_CAS);

  static Conditions of(WebRequest request) {
    return new Conditions(
        Match.of(request.header("If-Match")),
        Match.of(request.header("If-None-Match")),
        request.header("Content-Range").isPresent());
  }

  /** Returns the answer to a write that must not be proposed. */
  Optional<WebReply> refusal(KvCommand write) {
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
  WebReply answer(ProposalResult<KvResult> outcome) {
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
  WebReply answer(WebReply read) {
    if (read.status() != 200) {
      return read;
    } else if (ifMatch == Match.TAGS) {
      return NO_TAG_MATCHES;
    }
    return ifNoneMatch == Match.WILDCARD ? new WebReply(304, new byte[0], read.headers()) : read;
  }

  private static Optional<WebReply> unsupported(String message) {
    return Optional.of(Answers.bad(message));
  }

  private static WebReply failed(String message) {
    return Answers.error(412, "precondition-failed", message);
  }
}

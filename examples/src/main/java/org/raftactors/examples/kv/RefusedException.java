package org.raftactors.examples.kv;

import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Marks a refused request as one that cannot be decoded. So the request is answered in its turn, as
 * the last of its connection, and its body takes no memory.
 */
final class RefusedException extends Exception {

  final HttpResponse response;

  RefusedException(HttpResponse response) {
    super(null, null, false, false);
    this.response = response;
  }
}

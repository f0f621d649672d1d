package org.raftactors.examples.kv;

import org.apache.pekko.http.javadsl.server.AllDirectives;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.admin.http.AdminRoutes;

/** Routes for operators: those of every node, and a digest of what a replica of the store holds. */
final class OperatorRoutes extends AllDirectives {

  private final KvBackend backend;

  OperatorRoutes(KvBackend backend) {
    this.backend = backend;
  }

  Route create() {
    return concat(
        backend.adminRoutes(), AdminRoutes.page(), path("kv-digest", () -> get(this::digest)));
  }

  private Route digest() {
    return AdminRoutes.ofPartition(
        backend.partitionIds(),
        partition ->
            completeWithFuture(KvRoutes.answer(backend.digest(partition), Answers::ofDigest)));
  }
}

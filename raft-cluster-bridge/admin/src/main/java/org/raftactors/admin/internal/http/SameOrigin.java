package org.raftactors.admin.internal.http;

import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.admin.internal.auth.BrowserGuard;

/** The directive for all routes that change something. */
final class SameOrigin {

  private SameOrigin() {}

  /** Takes a POST, but answers 403 if a web page of another origin has sent it. */
  static Route post(Supplier<Route> inner) {
    return Directives.post(
        () ->
            Directives.extractRequest(
                request ->
                    BrowserGuard.otherOrigin(request)
                        .<Route>map(Directives::complete)
                        .orElseGet(inner)));
  }
}

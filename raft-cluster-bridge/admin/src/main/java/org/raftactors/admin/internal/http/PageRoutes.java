package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.pathSingleSlash;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/** The files of the status page. They are read once, and no path of a request names a file. */
final class PageRoutes {

  /** Allows the page's own files only, and no way to turn a string into markup or code. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  private PageRoutes() {}

  static Route create() {
    ContentType script = MediaTypes.APPLICATION_JAVASCRIPT.toContentType(HttpCharsets.UTF_8);
    Route index = file("index.html", ContentTypes.TEXT_HTML_UTF8);
    Route files =
        concat(
            named("page.js", script),
            named("views.js", script),
            named("dom.js", script),
            named("page.css", MediaTypes.TEXT_CSS.toContentType(HttpCharsets.UTF_8)),
            named("icon.svg", MediaTypes.IMAGE_SVG_XML.toContentType()));
    return concat(pathSingleSlash(() -> index), pathPrefix("ui", () -> files));
  }

  private static Route named(String name, ContentType type) {
    Route file = file(name, type);
    return path(name, () -> file);
  }

  private static Route file(String name, ContentType type) {
    try (InputStream in =
        Objects.requireNonNull(PageRoutes.class.getResourceAsStream("ui/" + name), name)) {
      HttpResponse response =
          HttpResponse.create()
              .withEntity(type, in.readAllBytes())
              .addHeader(RawHeader.create("Content-Security-Policy", POLICY))
              .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
              .addHeader(RawHeader.create("Referrer-Policy", "no-referrer"))
              .addHeader(RawHeader.create("Cache-Control", "no-cache"));
      return get(() -> complete(response));
    } catch (IOException e) {
      throw new UncheckedIOException("the file " + name + " of the status page cannot be read", e);
    }
  }
}

package org.raftactors.examples.kv;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/**
 * Bounds the number of headers or trailers of a request. Netty bounds only their text, but each
 * field becomes several objects, however short it is.
 *
 * @param rules validates names and values
 */
record LimitedHeaders(DefaultHttpHeadersFactory rules) implements HttpHeadersFactory {

  static final int MAX_FIELDS = 100;

  @Override
  public HttpHeaders newHeaders() {
    return new DefaultHttpHeaders(rules.getNameValidator(), rules.getValueValidator()) {
      @Override
      public HttpHeaders add(CharSequence name, Object value) {
        if (size() >= MAX_FIELDS) {
          throw new TooLongHttpHeaderException(
              "a request may have at most " + MAX_FIELDS + " headers, and as many trailers");
        }
        return super.add(name, value);
      }
    };
  }

  @Override
  public HttpHeaders newEmptyHeaders() {
    return newHeaders();
  }
}

package org.raftactors.examples.service;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of an attempt.
 *
 * @param status the HTTP status, or 0 if there was no answer
 * @param text the body, or the failure
 * @param closes true if the connection cannot be used again
 */
public record Answer(int status, String text, boolean closes) {

  private static final String LENGTH = "\r\ncontent-length:";

  static Answer failed(String why) {
    return new Answer(0, why, true);
  }

  /** Returns the answer in the text that has arrived, or null if some of it is still missing. */
  static @Nullable Answer parse(String arrived) {
    int body = arrived.indexOf("\r\n\r\n") + 4;
    if (body < 4) {
      return null;
    }
    String head = arrived.substring(0, body).toLowerCase(Locale.ROOT);
    String text;
    int at = head.indexOf(LENGTH) + LENGTH.length();
    if (at >= LENGTH.length()) {
      int length = Integer.parseInt(head.substring(at, head.indexOf('\r', at)).strip());
      text = arrived.length() < body + length ? null : arrived.substring(body);
    } else {
      text = chunks(arrived, body);
    }
    int status = Integer.parseInt(head, 9, 12, 10);
    return text == null ? null : new Answer(status, text, head.contains("\nconnection: close"));
  }

  private static @Nullable String chunks(String arrived, int from) {
    StringBuilder text = new StringBuilder();
    int at = from;
    for (int end = arrived.indexOf("\r\n", at); end >= 0; end = arrived.indexOf("\r\n", at)) {
      int size = Integer.parseInt(arrived, at, end, 16);
      if (size == 0) {
        return arrived.indexOf("\r\n\r\n", end) < 0 ? null : text.toString();
      }
      at = end + size + 4;
      text.append(arrived, end + 2, Math.min(arrived.length(), at - 2));
    }
    return null;
  }

  /** Tells whether the service has accepted or declined the request, so that no retry is due. */
  boolean isDecided() {
    return status == 200 || status == 409;
  }
}

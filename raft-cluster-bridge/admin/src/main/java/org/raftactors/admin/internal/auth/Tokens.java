package org.raftactors.admin.internal.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.internal.support.security.TextFile;
import org.raftactors.internal.support.util.Hashes;

/** The tokens of a file. Errors never quote it, since any word of it may be a secret. Immutable. */
final class Tokens {

  private static final Pattern LINE = Pattern.compile("(?i)(monitor|read|write|admin)\\s+(\\S+)");
  private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]{16,}=*");

  private final List<byte[]> digests = new ArrayList<>();
  private final List<Access> roles = new ArrayList<>();

  Tokens(TextFile file) {
    if (file.text().isBlank()) {
      throw file.bad("it is empty; to let nobody in, leave a comment in it");
    }
    List<String> lines = file.text().lines().toList();
    for (int number = 1; number <= lines.size(); number++) {
      String text = lines.get(number - 1).replaceFirst("(^|\\s)#.*", "").strip();
      if (text.isEmpty()) {
        continue;
      }
      Matcher line = LINE.matcher(text);
      Optional<String> odd = TextFile.oddCharacter(text.replaceAll("\\s", ""));
      if (odd.isPresent()) {
        throw file.bad("line " + number + " has " + odd.get() + ", but must be ASCII text");
      } else if (!line.matches()) {
        throw file.bad(
            "line " + number + " must be a role (monitor, read, write or admin) and a token");
      } else if (!TOKEN.matcher(line.group(2)).matches()) {
        throw file.bad(
            "the token in line "
                + number
                + " must consist of at least 16 letters, digits and ._~+/-");
      } else if (accessOf(line.group(2)) != Access.PUBLIC) {
        throw file.bad("the token in line " + number + " stands in an earlier line, too");
      }
      digests.add(digest(line.group(2)));
      roles.add(Access.valueOf(line.group(1).toUpperCase(Locale.ROOT)));
    }
  }

  /** Compares with every token, by digests: the time tells nothing of content or length. */
  Access accessOf(String token) {
    byte[] shown = digest(token);
    Access found = Access.PUBLIC;
    for (int i = 0; i < digests.size(); i++) {
      if (MessageDigest.isEqual(digests.get(i), shown)) {
        found = roles.get(i);
      }
    }
    return found;
  }

  private static byte[] digest(String token) {
    return Hashes.sha256().digest(token.getBytes(StandardCharsets.UTF_8));
  }
}

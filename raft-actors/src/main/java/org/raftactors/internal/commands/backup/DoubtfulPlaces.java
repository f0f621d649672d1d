package org.raftactors.internal.commands.backup;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds slips in the name of a directory or bucket. Such a name is valid, and data may be stored
 * under it, so it is never corrected, and it can always be read.
 */
public final class DoubtfulPlaces {

  private record Slip(String pattern, String text) {}

  private static final List<Slip> SLIPS =
      List.of(
          new Slip(
              "^[^?]*://[^?]*([&;#,][\\w-]+|\\b(kms-key|encryption|endpoint|path-style))=",
              "has an option in its prefix, where it has no effect. The first option follows a"
                  + " '?'"),
          new Slip(
              "\\$[{(A-Za-z_]|%[A-Za-z_]\\w{2,}%|\\{\\{|<[\\w-]+>|^~",
              "has a variable or a '~' that was not expanded, and so is part of the name"),
          new Slip(
              "(^|/) | (/|$)|://.* |[\\p{Cc}\\p{Cf}\\p{Z}&&[^ ]]|^['\"]|['\"]$",
              "has a stray blank, a quote or an invisible character, and may name another place"),
          new Slip("(?i)^s3(:(?!//)|//)", "names a local directory. A bucket begins with s3://"));

  private DoubtfulPlaces() {}

  /** Returns the rest of a sentence that begins with the place, if the place looks mistyped. */
  public static Optional<String> doubt(String place) {
    return SLIPS.stream()
        .filter(slip -> Pattern.compile(slip.pattern()).matcher(place).find())
        .map(Slip::text)
        .findFirst();
  }
}

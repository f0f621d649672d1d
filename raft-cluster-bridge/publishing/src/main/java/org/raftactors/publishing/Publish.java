package org.raftactors.publishing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the folder {@code repository} and the archive {@code central-bundle.zip}. It builds and
 * uploads nothing. The archive is written last, so it exists only after a complete run.
 */
public final class Publish {

  private Publish() {}

  /**
   * Takes arguments of the form {@code name=value}: the folders {@code project} and {@code output},
   * and either the components of {@link Owner} or {@code private=true}.
   */
  public static void main(String... arguments)
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    Map<String, String> values =
        Stream.of(arguments)
            .map(argument -> argument.split("=", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    Path project = Path.of(Objects.requireNonNull(values.get("project"), "project"));
    Path output = Path.of(Objects.requireNonNull(values.get("output"), "output"));
    Path bundle = output.resolve("central-bundle.zip");
    Files.deleteIfExists(bundle);
    Optional<Owner> owner =
        Boolean.parseBoolean(values.get("private"))
            ? Optional.empty()
            : Optional.of(Owner.of(values));

    Path folder = output.resolve("repository");
    Repository repository = Repository.create(folder);
    Pom bom = BuiltModule.bom(project).pom();
    for (Pom pom : published(bom, owner)) {
      repository.addPom(pom);
    }
    for (BuiltModule module : BuiltModule.libraries(project)) {
      for (Pom pom : published(module.pom(), owner)) {
        repository.addPom(pom);
        repository.addJars(pom, module);
      }
    }
    repository.addChecksums();
    if (owner.isPresent()) {
      repository.sign(owner.get().key());
      repository.zip(bundle);
      System.out.println("The bundle for Maven Central is " + bundle);
      if (bom.version().endsWith("-SNAPSHOT")) {
        System.out.println(
            "Maven Central will refuse this bundle, because " + bom.version() + " is no release.");
      }
    }
    System.out.println("The repository is " + folder);
  }

  private static List<Pom> published(Pom built, Optional<Owner> owner) {
    Pom pom = owner.map(built::withOwner).orElse(built);
    return List.of(pom, pom.forScala3());
  }
}

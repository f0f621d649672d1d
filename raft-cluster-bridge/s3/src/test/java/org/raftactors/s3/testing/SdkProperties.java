package org.raftactors.s3.testing;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** System properties of the AWS SDK, which get their earlier values back when this is closed. */
public final class SdkProperties implements AutoCloseable {

  private final Map<String, @Nullable String> before = new HashMap<>();

  /**
   * Confines the SDK in this JVM to one server. It reads no profile of the user, and asks neither a
   * proxy nor the instance metadata service.
   */
  public static SdkProperties confinedTo(String endpoint, Path emptyDirectory) {
    return new SdkProperties()
        .set("aws.accessKeyId", SeaweedFs.ACCESS_KEY)
        .set("aws.secretAccessKey", SeaweedFs.SECRET_KEY)
        .set("aws.region", SeaweedFs.REGION)
        .set("aws.endpointUrl", endpoint)
        .set("aws.endpointUrlS3", endpoint)
        .set("aws.disableEc2Metadata", "true")
        .set("aws.configFile", emptyDirectory.resolve("config").toString())
        .set("aws.sharedCredentialsFile", emptyDirectory.resolve("credentials").toString())
        .set("http.nonProxyHosts", "127.0.0.1|localhost");
  }

  /** Sets a property, or removes it for null. */
  public SdkProperties set(String name, @Nullable String value) {
    if (!before.containsKey(name)) {
      before.put(name, System.getProperty(name));
    }
    apply(name, value);
    return this;
  }

  private static void apply(String name, @Nullable String value) {
    if (value == null) {
      System.clearProperty(name);
    } else {
      System.setProperty(name, value);
    }
  }

  @Override
  public void close() {
    before.forEach(SdkProperties::apply);
  }
}

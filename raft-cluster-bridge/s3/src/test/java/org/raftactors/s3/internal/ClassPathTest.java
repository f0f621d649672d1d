package org.raftactors.s3.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import org.junit.jupiter.api.Test;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.backup.StoreProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;

/** The build of an application can choose other versions of the store's dependencies. */
class ClassPathTest extends WithScriptedServer {

  /** Has its own copies of the store and of the SDK's client, and an HttpClient before 5.4. */
  private static final class OldHttpClient extends URLClassLoader {
    OldHttpClient() {
      super(
          new URL[] {source(S3Store.class), source(Apache5HttpClient.class)},
          ClassPathTest.class.getClassLoader());
    }

    private static URL source(Class<?> type) {
      return type.getProtectionDomain().getCodeSource().getLocation();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.endsWith(".HostnameVerificationPolicy")) {
        throw new ClassNotFoundException(name);
      } else if (!name.contains(".raftactors.s3.") && !name.contains(".http.apache5.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }
  }

  @Test
  void request_namesTheDependency_whenItIsTooOld() throws Exception {
    try (OldHttpClient loader = new OldHttpClient()) {
      var provider = loader.loadClass(S3StoreProvider.class.getName()).getConstructor();
      BackupStore store = ((StoreProvider) provider.newInstance()).open("s3://bucket/kv");

      assertThatThrownBy(store::list)
          .isInstanceOf(IOException.class)
          .hasMessageContainingAll(
              "s3://bucket/kv: the listing", "HostnameVerificationPolicy", "httpclient5");
    }
  }
}

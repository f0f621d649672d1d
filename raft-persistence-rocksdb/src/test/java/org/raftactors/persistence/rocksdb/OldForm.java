package org.raftactors.persistence.rocksdb;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Makes the stores of a test keep their logs in RocksDB instead of segments. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(OldForm.Switch.class)
public @interface OldForm {

  /** The setting that has this effect. */
  String SETTING = "raft-actors.persistence.rocksdb.store.log-form = rocksdb";

  /** Holds the form for the test that is running. */
  final class Switch implements BeforeEachCallback, AfterEachCallback {
    private static final ThreadLocal<String> FORM = ThreadLocal.withInitial(() -> "");

    /** Returns the setting for the running test, which is empty for the default form. */
    public static String setting() {
      return FORM.get();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
      FORM.set(SETTING);
    }

    @Override
    public void afterEach(ExtensionContext context) {
      FORM.remove();
    }
  }
}

package org.raftactors.s3.internal;

import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.backup.StoreProvider;
import org.slf4j.LoggerFactory;

/** Offers the scheme {@code s3} to {@link BackupStore#at}. */
public final class S3StoreProvider implements StoreProvider {

  @Override
  public String scheme() {
    return "s3";
  }

  @Override
  public BackupStore open(String url) {
    return new S3Store(
        new Bucket(Location.parse(url)), LoggerFactory.getLogger(S3Store.class)::warn);
  }
}

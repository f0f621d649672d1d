package org.raftactors.s3.internal;

/** What a request is for, in the words of an error message, and the permission that it needs. */
enum Action {
  PUT("the upload", "s3:PutObject"),
  GET("the download", "s3:GetObject"),
  LIST("the listing", "s3:ListBucket"),
  DELETE("the deletion", "s3:DeleteObject"),
  ABORT("aborting the upload", "s3:AbortMultipartUpload"),
  READ_DEFAULT("reading the bucket's default encryption", "s3:GetEncryptionConfiguration");

  final String text;
  final String permission;

  Action(String text, String permission) {
    this.text = text;
    this.permission = permission;
  }
}

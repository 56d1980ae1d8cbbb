package io.balsa.backupstore;

/** The kinds of S3 requests, with the words that describe their failures. */
enum BucketAction {
  LIST("s3:ListBucket", "cannot be listed"),
  LIST_UPLOADS("s3:ListBucketMultipartUploads", "has uploads that cannot be listed"),
  LIST_PARTS("s3:ListMultipartUploadParts", "has an upload whose parts cannot be listed"),
  GET("s3:GetObject", "cannot be read"),
  PUT("s3:PutObject", "cannot be written"),
  DELETE("s3:DeleteObject", "cannot be deleted"),
  ABORT("s3:AbortMultipartUpload", "has an upload that cannot be aborted");

  /** The IAM action that the request needs. */
  final String permission;

  /** Follows the URL of the object or prefix in a message. */
  final String failure;

  BucketAction(String permission, String failure) {
    this.permission = permission;
    this.failure = failure;
  }
}

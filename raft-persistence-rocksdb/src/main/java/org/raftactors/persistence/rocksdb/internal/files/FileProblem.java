package org.raftactors.persistence.rocksdb.internal.files;

import java.nio.file.Path;

/**
 * Something that is wrong with a file of the store.
 *
 * @param file the file, or the directory if no single file is known
 * @param damage true if acknowledged writes are lost or unreadable; false if a start copes with it
 * @param detail description for people
 */
public record FileProblem(Path file, boolean damage, String detail) {}

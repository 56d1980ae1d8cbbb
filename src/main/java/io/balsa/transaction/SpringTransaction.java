package io.balsa.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Lets locks take part in a thread's Spring transaction. Only the nested classes refer to Spring,
 * so this class works without {@code spring-tx}, and then finds no transaction.
 *
 * <p>This class is thread-safe, because JTA may end a transaction on another thread.
 */
public final class SpringTransaction {
  private static final boolean HAS_SPRING = hasSpring();

  private final List<Participant> participants = new ArrayList<>(); // Guarded by this.
  private volatile boolean hasEnded;

  /** Something that must last until a transaction has ended. */
  public interface Participant {
    /**
     * Starts the check before a commit. Returns an action that waits for the result, and throws if
     * the transaction must be rolled back instead.
     */
    Runnable beginCommitCheck();

    /** Starts the release after the commit or rollback. Returns an action that waits for it. */
    Runnable beginRelease();
  }

  private SpringTransaction() {}

  private static boolean hasSpring() {
    try {
      Class<?> found =
          Class.forName(
              "org.springframework.transaction.support.TransactionSynchronizationManager",
              false,
              SpringTransaction.class.getClassLoader());
      // On the module path, Balsa may use a class from the class path only after this call.
      SpringTransaction.class.getModule().addReads(found.getModule());
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  /** Returns whether the current thread is inside a transaction that is not suspended. */
  public static boolean isOpen() {
    return HAS_SPRING && Release.isOpen();
  }

  /** Returns the current thread's transaction, if one {@linkplain #isOpen is open}. */
  public static Optional<SpringTransaction> current() {
    return isOpen() ? Optional.of(Release.transaction()) : Optional.empty();
  }

  /** Adds a participant. Returns false, and adds nothing, if the transaction has ended. */
  public synchronized boolean add(Participant participant) {
    return !hasEnded && participants.add(participant);
  }

  public boolean hasEnded() {
    return hasEnded;
  }

  private synchronized List<Participant> participants() {
    return List.copyOf(participants);
  }

  /** Runs first after the transaction, because the application's listeners may need the locks. */
  private record Release(SpringTransaction owner) implements TransactionSynchronization {
    static boolean isOpen() {
      return TransactionSynchronizationManager.isActualTransactionActive()
          && TransactionSynchronizationManager.isSynchronizationActive();
    }

    static SpringTransaction transaction() {
      for (TransactionSynchronization registered :
          TransactionSynchronizationManager.getSynchronizations()) {
        if (registered instanceof Release release) {
          return release.owner();
        }
      }
      SpringTransaction transaction = new SpringTransaction();
      TransactionSynchronizationManager.registerSynchronization(new Release(transaction));
      TransactionSynchronizationManager.registerSynchronization(new CommitCheck(transaction));
      return transaction;
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCompletion(int status) {
      owner.hasEnded = true;
      owner.participants().stream().map(Participant::beginRelease).toList().forEach(Runnable::run);
    }
  }

  /** Has the lowest precedence, so that little time passes between the check and the commit. */
  private record CommitCheck(SpringTransaction owner) implements TransactionSynchronization {
    @Override
    public void beforeCommit(boolean isReadOnly) {
      owner.participants().stream()
          .map(Participant::beginCommitCheck)
          .toList()
          .forEach(Runnable::run);
    }
  }
}

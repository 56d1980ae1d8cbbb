package io.balsa.mvcc;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import java.util.Arrays;

/**
 * The newest version of each key in the order of keys: a B+ tree of wide nodes. The keys and their
 * versions are packed into its leaves, so that no key has an object of its own.
 *
 * <p>Each node knows how many keys below it are live, how many have a lease, and an upper bound of
 * their mod revisions. Counting a range therefore touches only its edges and what was written since
 * the revision asked for, and a watch can tell without a scan that nothing in its range has
 * changed.
 */
final class KeyTree {
  private static final int SLOTS_MAX = 64;
  // A level more needs at least SLOTS_MAX / 2 times as many insertions.
  private static final int DEPTH_MAX = 13;

  /** Sees versions in the order of keys; must not change the tree. */
  interface Visitor {
    /** Whether to go on. */
    boolean visit(Version version);

    /** Whether it has dealt with the key at this slot, so that the version need not be unpacked. */
    default boolean takesPacked(Leaf leaf, int slot) {
      return false;
    }

    /** Whether to pass over a part of the range with so many live keys, none of them newer. */
    default boolean skips(long live, long newestRevision) {
      return false;
    }

    /** Whether to pass over a whole node in which no key has a lease, and none is newer. */
    default boolean skipsUnleased(long newestRevision) {
      return false;
    }
  }

  /** What is below a branch, or the root. */
  abstract static class Node {
    int size;
    long live;
    long leased;
    long newestRevision; // Invariant: no version below is newer.

    /** The heap that it takes itself. */
    abstract long heapBytes();

    /** Whether it must be split before anything more is added. */
    abstract boolean isFull();

    /** Whether it is worth looking for a neighbour to be merged with. */
    abstract boolean isSparse();

    /** Whether there is much room left after {@link #append}. */
    abstract boolean hasRoomFor(Node right);

    /** Moves the slots from {@code at} on to a new node. */
    abstract Node split(int at);

    /** Takes over the slots of {@code right}, whose keys are all {@code lowest} or above. */
    abstract void append(Node right, Bytes lowest);

    abstract void sum();
  }

  private static final class Branch extends Node {
    private static final int HEAP_BYTES = 2 * (16 + 4 * SLOTS_MAX) + 8 * SLOTS_MAX + 96;

    final Node[] children = new Node[SLOTS_MAX];
    // Invariant: all keys below children[i] are lowest[i] or above, and below lowest[i + 1];
    // lowest[0] is not looked at.
    final Bytes[] lowest = new Bytes[SLOTS_MAX];

    private KeyHeads heads; // Null after a change of the lowest keys.

    int childFor(Bytes key) {
      if (size == 1) {
        return 0;
      }
      if (heads == null) {
        heads = new KeyHeads(lowest, 1, size);
      }
      return heads.countUpTo(key);
    }

    void insert(int slot, Bytes key, Node child) {
      System.arraycopy(children, slot, children, slot + 1, size - slot);
      System.arraycopy(lowest, slot, lowest, slot + 1, size - slot);
      children[slot] = child;
      lowest[slot] = key;
      size++;
      heads = null;
    }

    void remove(int slot) {
      System.arraycopy(children, slot + 1, children, slot, size - slot - 1);
      System.arraycopy(lowest, slot + 1, lowest, slot, size - slot - 1);
      size--;
      heads = null;
      children[size] = null;
      lowest[size] = null;
    }

    @Override
    long heapBytes() {
      return HEAP_BYTES;
    }

    @Override
    boolean isFull() {
      return size == SLOTS_MAX;
    }

    @Override
    boolean isSparse() {
      return size < SLOTS_MAX / 4;
    }

    @Override
    boolean hasRoomFor(Node right) {
      return size + right.size <= SLOTS_MAX / 2;
    }

    @Override
    Node split(int at) {
      Branch right = new Branch();
      right.size = size - at;
      System.arraycopy(children, at, right.children, 0, right.size);
      System.arraycopy(lowest, at, right.lowest, 0, right.size);
      Arrays.fill(children, at, size, null);
      Arrays.fill(lowest, at, size, null);
      size = at;
      heads = null;
      sum();
      right.sum();
      return right;
    }

    @Override
    void append(Node node, Bytes key) {
      Branch right = (Branch) node;
      System.arraycopy(right.children, 0, children, size, right.size);
      System.arraycopy(right.lowest, 0, lowest, size, right.size);
      lowest[size] = key;
      size += right.size;
      heads = null;
      sum();
    }

    @Override
    void sum() {
      live = 0;
      leased = 0;
      newestRevision = 0;
      for (int i = 0; i < size; i++) {
        live += children[i].live;
        leased += children[i].leased;
        newestRevision = Math.max(newestRevision, children[i].newestRevision);
      }
    }
  }

  private Node root = new Leaf();
  private long heapBytes = root.heapBytes(); // Invariant: that of all nodes.

  // Where locate found, or would put, its key: the branches from the root down with the child
  // taken in each, then the leaf and its slot, complemented if the key is missing.
  private final Branch[] path = new Branch[DEPTH_MAX];
  private final int[] taken = new int[DEPTH_MAX];
  private int depth;
  private Leaf leaf;
  private int slot;
  // It was found twice in a row, as with keys in order, and the tree has the same shape since.
  private boolean isLeafLikely;

  /** How many keys are live. */
  long live() {
    return root.live;
  }

  /** The heap that keys and versions take, without values. */
  long heapBytes() {
    return heapBytes;
  }

  /** The newest version of {@code key}, or null; {@link #place} and {@link #remove} act there. */
  Version locate(Bytes key) {
    if (isLeafLikely && isInLeaf(key)) {
      slot = leaf.find(key, slot < 0 ? ~slot : slot);
    } else {
      Leaf before = leaf;
      findLeaf(key);
      isLeafLikely = leaf == before;
      slot = leaf.find(key);
    }
    return slot < 0 ? null : leaf.version(slot, key);
  }

  /** Whether the key is within the nearest bounds on the path. */
  private boolean isInLeaf(Bytes key) {
    Bytes low = null;
    Bytes high = null;
    for (int level = 0; level < depth; level++) {
      Branch branch = path[level];
      int child = taken[level];
      low = child > 0 ? branch.lowest[child] : low;
      high = child + 1 < branch.size ? branch.lowest[child + 1] : high;
    }
    return (low == null || low.compareTo(key) <= 0) && (high == null || key.compareTo(high) < 0);
  }

  private void findLeaf(Bytes key) {
    depth = 0;
    Node node = root;
    while (node instanceof Branch branch) {
      int child = branch.childFor(key);
      path[depth] = branch;
      taken[depth] = child;
      depth++;
      node = branch.children[child];
    }
    leaf = (Leaf) node;
  }

  /** As {@link #locate} with a key that is above all others. */
  void locateBehindAll() {
    depth = 0;
    Node node = root;
    while (node instanceof Branch branch) {
      path[depth] = branch;
      taken[depth] = branch.size - 1;
      depth++;
      node = branch.children[branch.size - 1];
    }
    leaf = (Leaf) node;
    slot = ~leaf.size;
  }

  /** Makes {@code version} the newest of the key that was located last. */
  void place(Version version) {
    long liveMore = version.isDeletion() ? 0 : 1;
    long leasedMore = version.lease == 0 ? 0 : 1;
    heapBytes -= leaf.heapBytes();
    if (slot < 0) {
      slot = ~slot;
      leaf.insert(slot, version);
    } else {
      liveMore -= leaf.isLive(slot) ? 1 : 0;
      leasedMore -= leaf.hasLease(slot) ? 1 : 0;
      leaf.set(slot, version);
    }
    heapBytes += leaf.heapBytes();
    leaf.live += liveMore;
    leaf.leased += leasedMore;
    leaf.newestRevision = Math.max(leaf.newestRevision, version.modRevision);
    for (int level = 0; level < depth; level++) {
      path[level].live += liveMore;
      path[level].leased += leasedMore;
      path[level].newestRevision = Math.max(path[level].newestRevision, version.modRevision);
    }
    if (leaf.isFull()) {
      isLeafLikely = false;
      split(leaf, depth, slot);
    }
  }

  /** Says where the newest value of the key that was located last lies now. */
  void setPlace(long place) {
    heapBytes -= leaf.heapBytes();
    leaf.setPlace(slot, place);
    heapBytes += leaf.heapBytes();
  }

  /** Takes out the key that was located last, whose newest version must be a deletion. */
  void remove() {
    isLeafLikely = false;
    heapBytes -= leaf.heapBytes();
    leaf.remove(slot);
    heapBytes += leaf.heapBytes();
    Node node = leaf;
    for (int level = depth - 1; level >= 0 && node.isSparse(); level--) {
      Branch parent = path[level];
      if (node.size == 0) {
        heapBytes -= node.heapBytes();
        parent.remove(taken[level]);
      } else if (!merge(parent, taken[level])) {
        break;
      }
      node = parent;
    }
    while (root instanceof Branch branch && branch.size <= 1) {
      heapBytes -= branch.heapBytes();
      if (branch.size == 1) {
        root = branch.children[0];
      } else {
        root = new Leaf();
        heapBytes += root.heapBytes();
      }
    }
  }

  /**
   * Shows the keys from {@code low} on and below {@code high}; null for no upper end.
   *
   * @return whether the visitor has seen them all
   */
  boolean visit(Bytes low, Bytes high, Visitor visitor) {
    return visit(root, low, high, false, visitor);
  }

  /** As {@link #visit}, from the highest key down. */
  boolean visitBackwards(Bytes low, Bytes high, Visitor visitor) {
    return visit(root, low, high, true, visitor);
  }

  /** The exclusive upper end of a range that is not a single key; null for none. */
  static Bytes highest(KeyRange keys) {
    return keys.isUnbounded() ? null : keys.end();
  }

  /** No version of these keys is newer than this. */
  long newestRevision(Bytes low, Bytes high) {
    return newestRevision(root, low, high);
  }

  private void split(Node full, int level, int inserted) {
    // Keys that arrive in ascending order leave full nodes behind, not half-full ones.
    heapBytes -= full.heapBytes();
    Node right = full.split(inserted == full.size - 1 ? inserted : full.size / 2);
    heapBytes += full.heapBytes() + right.heapBytes();
    Bytes lowest =
        right instanceof Leaf rightLeaf
            ? ((Leaf) full).boundTo(rightLeaf)
            : ((Branch) right).lowest[0];
    if (level == 0) {
      Branch top = new Branch();
      top.insert(0, Bytes.EMPTY, full);
      top.insert(1, lowest, right);
      top.sum();
      heapBytes += top.heapBytes();
      root = top;
      return;
    }
    Branch parent = path[level - 1];
    int at = taken[level - 1] + 1;
    parent.insert(at, lowest, right);
    if (parent.isFull()) {
      split(parent, level - 1, at);
    }
  }

  private boolean merge(Branch parent, int at) {
    int left = Math.max(0, at - 1);
    int right = left + 1;
    if (right >= parent.size || !parent.children[left].hasRoomFor(parent.children[right])) {
      return false;
    }
    heapBytes -= parent.children[left].heapBytes() + parent.children[right].heapBytes();
    parent.children[left].append(parent.children[right], parent.lowest[right]);
    heapBytes += parent.children[left].heapBytes();
    parent.remove(right);
    return true;
  }

  private static boolean visit(
      Node node, Bytes low, Bytes high, boolean backwards, Visitor visitor) {
    if (low == null && high == null && skips(node, visitor)) {
      return true;
    }
    if (node instanceof Leaf leaf) {
      int first = low == null ? 0 : leaf.from(low);
      int last = (high == null ? leaf.size : leaf.from(high)) - 1;
      for (int n = 0; n <= last - first; n++) {
        int slot = backwards ? last - n : first + n;
        // Unpacking a version is costly, and the queue of a lock is mostly deleted keys.
        if (!visitor.skips(leaf.isLive(slot) ? 1 : 0, leaf.modRevision(slot))
            && !visitor.takesPacked(leaf, slot)
            && !visitor.visit(leaf.version(slot))) {
          return false;
        }
      }
      return true;
    }
    Branch branch = (Branch) node;
    int first = low == null ? 0 : branch.childFor(low);
    int last = high == null ? branch.size - 1 : branch.childFor(high);
    for (int n = 0; n <= last - first; n++) {
      int i = backwards ? last - n : first + n;
      if (!visit(
          branch.children[i],
          i == first ? low : null,
          i == last ? high : null,
          backwards,
          visitor)) {
        return false;
      }
    }
    return true;
  }

  private static boolean skips(Node node, Visitor visitor) {
    return visitor.skips(node.live, node.newestRevision)
        || (node.leased == 0 && visitor.skipsUnleased(node.newestRevision));
  }

  private static long newestRevision(Node node, Bytes low, Bytes high) {
    if (low == null && high == null) {
      return node.newestRevision;
    }
    long newest = 0;
    if (node instanceof Leaf leaf) {
      int end = high == null ? leaf.size : leaf.from(high);
      for (int i = low == null ? 0 : leaf.from(low); i < end; i++) {
        newest = Math.max(newest, leaf.modRevision(i));
      }
      return newest;
    }
    Branch branch = (Branch) node;
    int first = low == null ? 0 : branch.childFor(low);
    int last = high == null ? branch.size - 1 : branch.childFor(high);
    for (int i = first; i <= last; i++) {
      newest =
          Math.max(
              newest,
              newestRevision(branch.children[i], i == first ? low : null, i == last ? high : null));
    }
    return newest;
  }
}

package io.weir.node.state;

import io.weir.node.state.decide.AddressSet;
import io.weir.node.state.decide.ClientSet;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The files and URLs with networks that a revision names. Every field with networks is read through this class. Thread-safe.
 *
 * @param byEntry by the entry as the configuration has it
 */
public record AddressLists(Map<String, Source> byEntry) implements ParsedRequest.ClientLists {
    public static final AddressLists NONE = new AddressLists(Map.of());

    public AddressLists {
        byEntry = Map.copyOf(byEntry);
    }

    /** A list that changes without a revision. */
    public interface Source {
        /** The last good contents. Does not block. */
        AddressSet networks();

        /** False while it has never had good contents. */
        default boolean isKnown() {
            return true;
        }
    }

    @Override
    public boolean contains(String entry, byte[] address) {
        Source list = byEntry.get(entry);
        return list != null && list.networks().contains(address);
    }

    /** The entries of one field. */
    public Networks of(List<String> entries) {
        return new Networks(
                entries,
                entries.stream().map(byEntry::get).filter(Objects::nonNull).toArray(Source[]::new));
    }

    /** The entries of one field. Lookups do not allocate. */
    public static final class Networks {
        public static final Networks NONE = new Networks(List.of(), new Source[0]);

        private final ClientSet inline;
        private final Source[] lists;

        private Networks(List<String> entries, Source[] lists) {
            this.inline = new ClientSet(entries);
            this.lists = lists;
        }

        /** Whether the answer for an address can change within a revision. */
        public boolean hasLists() {
            return lists.length > 0;
        }

        /** Whether all lists have had good contents. */
        public boolean isKnown() {
            for (Source list : lists) {
                if (!list.isKnown()) {
                    return false;
                }
            }
            return true;
        }

        /** Leaves out countries and autonomous systems. */
        public boolean contains(byte[] address) {
            return inline.networks().contains(address) || isListed(address);
        }

        public boolean contains(RequestHead head) {
            return isListed(head.clientAddress()) || inline.contains(head);
        }

        /** Only by the files and URLs. */
        public boolean isListed(byte[] address) {
            for (Source list : lists) {
                if (list.networks().contains(address)) {
                    return true;
                }
            }
            return false;
        }
    }
}

package io.weir.node.state.decide;

import io.weir.protocol.http.ClientLocation;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import org.jspecify.annotations.Nullable;

/**
 * The request announced by a CORS preflight (Fetch): the same head with another method. A view that is valid only as
 * long as the preflight's head.
 */
public final class Preflight implements RequestHead {
    private static final HeaderName ORIGIN = HeaderName.of("origin");
    private static final HeaderName REQUEST_METHOD = HeaderName.of("access-control-request-method");

    private final RequestHead head;
    private final String methodText;
    private final Method method;

    private Preflight(RequestHead head, String methodText) {
        this.head = head;
        this.methodText = methodText;
        this.method = Method.of(methodText);
    }

    /** Null if {@code head} is not a preflight. */
    public static @Nullable Preflight of(RequestHead head) {
        int field = head.method() == Method.OPTIONS ? head.indexOf(REQUEST_METHOD, 0) : -1;
        return field < 0 || head.indexOf(ORIGIN, 0) < 0
                ? null
                : new Preflight(head, head.text(head.valueStart(field), head.valueEnd(field)));
    }

    @Override
    public Method method() {
        return method;
    }

    @Override
    public String methodText() {
        return methodText;
    }

    @Override
    public byte[] buffer() {
        return head.buffer();
    }

    @Override
    public String sentPath() {
        return head.sentPath();
    }

    @Override
    public boolean isPathPlain() {
        return head.isPathPlain();
    }

    @Override
    public boolean hidesParent() {
        return head.hidesParent();
    }

    @Override
    public boolean hasDoubledSlashes() {
        return head.hasDoubledSlashes();
    }

    @Override
    public int hostStart() {
        return head.hostStart();
    }

    @Override
    public int hostEnd() {
        return head.hostEnd();
    }

    @Override
    public int authorityEnd() {
        return head.authorityEnd();
    }

    @Override
    public int pathStart() {
        return head.pathStart();
    }

    @Override
    public int pathEnd() {
        return head.pathEnd();
    }

    @Override
    public int queryStart() {
        return head.queryStart();
    }

    @Override
    public int queryEnd() {
        return head.queryEnd();
    }

    @Override
    public int headerCount() {
        return head.headerCount();
    }

    @Override
    public int nameStart(int field) {
        return head.nameStart(field);
    }

    @Override
    public int nameEnd(int field) {
        return head.nameEnd(field);
    }

    @Override
    public int valueStart(int field) {
        return head.valueStart(field);
    }

    @Override
    public int valueEnd(int field) {
        return head.valueEnd(field);
    }

    @Override
    public byte[] clientAddress() {
        return head.clientAddress();
    }

    @Override
    public ClientLocation clientLocation() {
        return head.clientLocation();
    }

    @Override
    public boolean isClientIn(String list) {
        return head.isClientIn(list);
    }

    @Override
    public String listener() {
        return head.listener();
    }

    @Override
    public String site() {
        return head.site();
    }

    @Override
    public boolean isSecure() {
        return head.isSecure();
    }
}

package io.weir.kubernetes.translate;

/** A Kubernetes event of the type {@code Warning}. */
public record Event(ObjectKey object, String reason, String message) {}

/** What a node and the Kubernetes controller know of each other. The controller is a module that is found at run time. */
@NullMarked
package io.weir.config.controller;

import org.jspecify.annotations.NullMarked;

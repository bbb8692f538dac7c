/** The ActivityPub bridge, and the node's public documents and pages. See docs/reference/federation.md. */
export { createFederation } from './federation.ts'
export { createFediverse } from './fediverse.ts'

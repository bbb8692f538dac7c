/** The libp2p peer, and the tools for adding a protocol to it. See docs/peer-to-peer.md. */
export type { BlobTransfer } from './blob-transfer.ts'
export { frame, readFrame } from './frames.ts'
export type { PeerHost } from './host.ts'
export { reachOf } from './reach.ts'
export { bytes, callRpc, defineRpc, ENVELOPE_FRAME_BYTES, serveRpc } from './rpc.ts'
export { activeRelays, isHelping, type PeerSettings, stunServersOf } from './settings.ts'
export { joinTopic, type Topic, topicName } from './topic.ts'
export { within } from './within.ts'

/** WebRTC signalling for calls and direct file transfers. See docs/calls.md. */
export { createCalls } from './calls.ts'

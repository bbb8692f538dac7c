import { capture } from '../../../node-core/contract/api/library/capture.ts'
import { useRead } from '../api.ts'
import { useListPending } from './conversations.ts'

/** Waits for the conversation list, which matters more. No event announces that a source has stopped. */
export const useSources = ({ fresh = true } = {}) => useRead(capture['sources.list'], {}, { enabled: !useListPending(), fresh })

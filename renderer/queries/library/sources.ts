import { capture } from '../../../node-core/contract/api/library/capture.ts'
import { useRead } from '../api.ts'

/** No event announces that a source has stopped. */
export const useSources = ({ fresh = true } = {}) => useRead(capture['sources.list'], {}, { fresh })

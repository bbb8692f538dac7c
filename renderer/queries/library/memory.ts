import { memory } from '../../../node-core/contract/api/library/memory.ts'
import { useLatch } from '../../components/hooks/use-latch.ts'
import { useRead } from '../api.ts'

/** Like the hooks of `applies.ts`, which is part of the first screen's script: there is a memory, a note or a file to ask about. */
export const useMemoryApplies = (): boolean => useLatch(useRead(memory['memory.status'], {}).data?.isEmpty === false)

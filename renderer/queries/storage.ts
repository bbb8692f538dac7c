import { store } from '../../node-core/contract/api/store.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useRead } from './api.ts'

export type StorageUse = Output<(typeof store)['storage.get']>

/** Bytes on disk by kind. Other programs affect free space. */
export const useStorage = () => useRead(store['storage.get'], {}, { fresh: true })

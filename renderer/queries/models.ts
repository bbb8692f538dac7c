import { useState } from 'react'
import { type ModelId, models } from '../../node-core/contract/api/models.ts'
import { useItems } from './api.ts'

/** Follows an installation while it lasts. */
export function useModel(id: ModelId, enabled = true) {
  const [watch, setWatch] = useState(false)
  const model = useItems(models['models.list'], { enabled, watch, fresh: true }).data?.find((one) => one.id === id)
  if (watch !== (model?.state === 'installing')) setWatch(!watch)
  return enabled ? model : undefined
}
export type ListedModel = NonNullable<ReturnType<typeof useModel>>

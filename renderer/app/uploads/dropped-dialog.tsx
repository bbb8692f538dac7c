import { useEffect } from 'react'
import { useIntl } from 'react-intl'
import { ImportReaders } from '../../components/assistants/import-readers.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { useReaders } from '../../queries/agents.ts'
import { useText } from '../language/language.tsx'
import type { Picked } from './picking.ts'
import { usePrivateImports } from './uploads-context.tsx'

const MAX_NAMES = 3

/** Holds files that were dropped on a screen which does not say who can read them. If nobody can, the import starts at once. */
export default function DroppedDialog({ picked, start, close }: { picked: readonly Picked[]; start(): void; close(): void }) {
  const text = useText()
  const intl = useIntl()
  const { readers } = useReaders({ fresh: true })
  const [isPrivate] = usePrivateImports()
  const isClosed = readers?.length === 0 && !isPrivate
  useEffect(() => {
    if (isClosed) start()
  }, [isClosed, start])
  if (!readers || isClosed) return null
  const names = picked.map(({ name }, at) => (at < MAX_NAMES ? name : '…')).slice(0, MAX_NAMES + 1)
  return (
    <Confirm title={intl.formatList(names, { type: 'unit' })} action={text('readers.import.start')} confirm={start} close={close}>
      <ImportReaders withLink={false} />
    </Confirm>
  )
}

import { useEffect } from 'react'
import { useIntl } from 'react-intl'
import { ImportReaders } from '../../components/assistants/import-readers.tsx'
import { Confirm } from '../../components/overlays/confirm.tsx'
import { useReaders } from '../../queries/agents.ts'
import { useText } from '../language/language.tsx'
import { usePrivateImports } from './uploads-context.tsx'

const MAX_NAMES = 3

interface Props {
  files: readonly { name: string }[]
  start(): void
  close(): void
}

/** Lists the future readers of files that did not come through the Import page. If there are none, the import starts at once. */
export default function ReadersDialog({ files, start, close }: Props) {
  const text = useText()
  const intl = useIntl()
  const { readers } = useReaders({ fresh: true })
  const [isPrivate] = usePrivateImports()
  const isClosed = readers?.length === 0 && !isPrivate
  useEffect(() => {
    if (isClosed) start()
  }, [isClosed, start])
  if (!readers || isClosed) return null
  const names = files.map(({ name }, at) => (at < MAX_NAMES ? name : '…')).slice(0, MAX_NAMES + 1)
  return (
    <Confirm title={intl.formatList(names, { type: 'unit' })} action={text('readers.import.start')} confirm={start} close={close}>
      <ImportReaders withLink={false} />
    </Confirm>
  )
}

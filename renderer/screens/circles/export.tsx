import { Download } from 'lucide-react'
import { useState } from 'react'
import type { Circle } from '../../../node-core/contract/api/social/circles.ts'
import { exclusions, postExports } from '../../../node-core/contract/api/social/post-exports.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { fileName } from '../../components/format/file-name.ts'
import { Notice } from '../../components/notice.tsx'
import { Modal } from '../../components/overlays/modal.tsx'
import { Pending } from '../../components/social/controls.tsx'
import { useSaving } from '../../queries/saving.ts'
import { useRead } from '../../queries/social.ts'
import { Saving } from '../settings/saving.tsx'
import own from './circle.module.css'

export function ExportButton({ circle }: { circle: Circle }) {
  const text = useText()
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button kind="quiet" className={own.export} onClick={() => setOpen(true)}>
        <Download size={16} aria-hidden />
        {text('circles.export')}
      </Button>
      {isOpen && <ExportDialog circle={circle} close={() => setOpen(false)} />}
    </>
  )
}

/** Says what the file will hold and what it will lack, and saves it. */
function ExportDialog({ circle: { id: circle, name }, close }: { circle: Circle; close(): void }) {
  const text = useText()
  const { download } = useClient()
  const { data, error } = useRead(postExports['export.count-circle'], { circle }, { watch: true })
  const { currentState, start } = useSaving(`circle ${circle}`)
  const save = (): void => start((signal) => download(postExports['export.circle'], { circle }, signal), fileName(name, 'zip'))
  const reasons = exclusions.filter((reason) => data?.leftOut[reason])
  return (
    <Modal title={text('circles.export.title', { name })} close={close}>
      {data ? (
        <>
          <p>{data.posts > 0 ? text('circles.export.what', { count: data.posts }) : text('circles.export.empty')}</p>
          {reasons.length > 0 && (
            <Notice>
              {reasons.map((reason) => (
                <p key={reason}>{text(`circles.export.without.${reason}`, { count: data.leftOut[reason] })}</p>
              ))}
            </Notice>
          )}
          {data.posts > 0 && (
            <Saving currentState={currentState}>
              <Button kind="primary" onClick={save}>
                {text('circles.export.save')}
              </Button>
            </Saving>
          )}
        </>
      ) : (
        <Pending error={error} />
      )}
    </Modal>
  )
}

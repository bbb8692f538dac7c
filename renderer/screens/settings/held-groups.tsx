import { Link } from 'wouter'
import { reconcile } from '../../../node-core/contract/api/social/reconcile.ts'
import { useText } from '../../app/language/language.tsx'
import { Button } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Actions } from '../../components/parts.tsx'
import { useRead } from '../../queries/social.ts'
import { useWrite } from '../../queries/write.ts'

/** The circles and groups whose member list is unconfirmed, each with the choice to send anyway. */
export function HeldGroups() {
  const text = useText()
  const { held = [], restored } = useRead(reconcile['reconcile.status'], {}).data ?? {}
  const resume = useWrite(reconcile['reconcile.resume'])
  return (
    <>
      {held.map(({ id, kind, name, reason, silent }) => (
        <Notice key={id} kind="warning">
          <p>
            {text(reason === 'away' ? 'repair.held.away' : restored?.backup ? 'repair.held' : 'repair.held.recovered', {
              name,
              people: silent.map((person) => person.name).join(', '),
            })}
          </p>
          <Actions>
            <Link href={kind === 'circle' ? `/circles/${id}?tab=members` : `/messages/${id}`}>{text('repair.held.check')}</Link>
            <Button kind="quiet" onClick={() => resume.run({ group: id })}>
              {text('repair.held.resume')}
            </Button>
          </Actions>
        </Notice>
      ))}
      <ErrorNotice error={resume.error} />
    </>
  )
}

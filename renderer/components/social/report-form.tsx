import { people } from '../../../node-core/contract/api/social/people.ts'
import { useText } from '../../app/language/language.tsx'
import { Checkbox, Fold, Form, TextArea } from './controls.tsx'

export function ReportForm({ who, posts = [] }: { who: string; posts?: string[] }) {
  const text = useText()
  return (
    <Fold title={text('social.report')}>
      <Form
        keep
        submit={text('social.report')}
        action={(call, field, data) =>
          call(people['reports.create'], { who, posts, comment: field('comment'), forward: data.has('forward') })
        }
      >
        <TextArea label={text('social.report.reason')} name="comment" maxLength={2000} />
        <Checkbox label={text('social.report.forward')} name="forward" />
      </Form>
    </Fold>
  )
}

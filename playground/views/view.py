"""TEMPORARY: delete this file once its importers are repointed."""

from playground.views.assumptions import describe_assumptions as describe_assumptions  # TEMPORARY
from playground.views.assumptions import status_texts as status_texts  # TEMPORARY
from playground.views.event_text import REFUSAL_WORDS as REFUSAL_WORDS  # TEMPORARY
from playground.views.event_text import event_text as event_text  # TEMPORARY
from playground.views.event_text import format_positional as format_positional  # TEMPORARY
from playground.views.event_text import is_refusal as is_refusal  # TEMPORARY
from playground.views.event_text import paper_label as paper_label  # TEMPORARY
from playground.views.event_text import spell_envelope as spell_envelope  # TEMPORARY
from playground.views.event_text import spell_event as spell_event  # TEMPORARY
from playground.views.grouping import group_by as group_by  # TEMPORARY
from playground.views.grouping import group_by_fact as group_by_fact  # TEMPORARY
from playground.views.node_view import NodeView as NodeView  # TEMPORARY
from playground.views.node_view import NodeViews as NodeViews  # TEMPORARY
from playground.views.node_view import crash_step as crash_step  # TEMPORARY
from playground.views.node_view import node_view as node_view  # TEMPORARY
from playground.views.property_rows import VERDICT_SYMBOLS as VERDICT_SYMBOLS  # TEMPORARY
from playground.views.property_rows import WAIVED_VERDICT as WAIVED_VERDICT  # TEMPORARY
from playground.views.property_rows import PropertyRow as PropertyRow  # TEMPORARY
from playground.views.property_rows import detector_badges as detector_badges  # TEMPORARY
from playground.views.property_rows import property_rows as property_rows  # TEMPORARY
from playground.views.queue_rows import Flag as Flag  # TEMPORARY
from playground.views.queue_rows import QueueRow as QueueRow  # TEMPORARY
from playground.views.queue_rows import describe_origin as describe_origin  # TEMPORARY
from playground.views.queue_rows import has_bad_tag as has_bad_tag  # TEMPORARY
from playground.views.queue_rows import queue_row as queue_row  # TEMPORARY
from playground.views.step_summary import summarize_step as summarize_step  # TEMPORARY

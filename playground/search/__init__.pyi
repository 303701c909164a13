# The types of the names that __init__.py exports lazily.
from playground.search.errors import SearchError as SearchError
from playground.search.faults import Faults as Faults
from playground.search.result import Bounds as Bounds
from playground.search.result import Progress as Progress
from playground.search.result import Result as Result
from playground.session_search.library import search as search

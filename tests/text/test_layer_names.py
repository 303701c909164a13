from playground.text.layer_names import name_layer, name_variable
from tests.helpers import played


def test_a_layer_is_named_by_its_own_field_and_its_instance():
    server = played("lock_service").world.nodes["p1"]
    general = played("c_from_bg").world.nodes["p1"]
    assert name_layer(server, ()) == ""
    assert name_layer(server, ("order", "omega")) == "omega"
    assert name_layer(general, ("ic", "led_by", "p2")) == "entry p2"


def test_nested_instances_are_separated_and_take_their_declared_labels():
    general = played("bg_from_c", "tick").world.nodes["p1"]
    assert name_layer(general, ("c", 1, "ic", "led_by", "p2")) == "consensus, entry p2"


def test_a_variable_is_named_in_words_with_its_layer():
    general = played("c_from_bg").world.nodes["p1"]
    assert name_variable(general, "voted_for") == "voted for"
    assert name_variable(general, "ic.led_by.p2.heard") == "heard (entry p2)"
    assert name_variable(general, "slots.3.heard") == "heard (slots 3)"
